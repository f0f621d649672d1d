/** Bearer tokens for HTTP routes. */
@NullMarked
package org.raftactors.admin.auth;

import org.jspecify.annotations.NullMarked;
