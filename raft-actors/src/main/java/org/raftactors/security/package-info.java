/**
 * TLS between nodes, files that are read again when they change, and the record of refusals. {@link
 * org.raftactors.security.Security} is the entry.
 */
@NullMarked
package org.raftactors.security;

import org.jspecify.annotations.NullMarked;
