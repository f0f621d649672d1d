/**
 * The journal, the snapshot store and the durable state store that Pekko loads by their settings.
 */
@InternalApi
@NullMarked
package org.raftactors.journal.plugin;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
