/** What becomes of commands: applying, recording, messages, calls and streams. */
@InternalApi
@NullMarked
package org.raftactors.internal.commands;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
