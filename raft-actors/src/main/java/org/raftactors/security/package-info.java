/** Certificates for the HTTPS servers of an application. */
@NullMarked
package org.raftactors.security;

import org.jspecify.annotations.NullMarked;
