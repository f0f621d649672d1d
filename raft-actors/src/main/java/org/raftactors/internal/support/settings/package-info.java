/** Reads and checks the configuration, for this module and for the modules that build on it. */
@InternalApi
@NullMarked
package org.raftactors.internal.support.settings;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
