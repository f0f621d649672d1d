/** The checks and settings that the server for operators shares with the key-value service. */
@InternalApi
@NullMarked
package org.raftactors.admin.internal.server;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
