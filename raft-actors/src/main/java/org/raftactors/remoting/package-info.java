/**
 * Messages that exceed a frame of remoting. Shared by replicas and clients; not for applications.
 */
@NullMarked
package org.raftactors.remoting;

import org.jspecify.annotations.NullMarked;
