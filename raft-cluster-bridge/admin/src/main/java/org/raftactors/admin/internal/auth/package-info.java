/** Bearer tokens for HTTP routes. */
@InternalApi
@NullMarked
package org.raftactors.admin.internal.auth;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
