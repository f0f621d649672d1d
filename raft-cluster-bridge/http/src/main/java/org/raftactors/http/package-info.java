/** An HTTP server for the callers of a service: see {@link org.raftactors.http.WebServer}. */
@NullMarked
package org.raftactors.http;

import org.jspecify.annotations.NullMarked;
