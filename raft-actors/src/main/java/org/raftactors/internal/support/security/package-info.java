/**
 * TLS between nodes, files that are read again when they change, and the record of refusals. {@link
 * org.raftactors.internal.support.security.NodeSecurity} is the entry.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.support.security;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
