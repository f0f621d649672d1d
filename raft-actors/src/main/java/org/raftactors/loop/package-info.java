/**
 * Threads that read sockets, run mailboxes and write sockets in rounds. A message then needs no
 * change of thread between its link and its replica, and the messages of a round share one write.
 */
@InternalApi
@NullMarked
package org.raftactors.loop;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
