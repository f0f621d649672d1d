/** HTTP routes for the operators of a node. */
@InternalApi
@NullMarked
package org.raftactors.admin.internal.http;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
