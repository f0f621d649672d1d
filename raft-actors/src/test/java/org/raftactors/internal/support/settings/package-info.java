/** Tests of reading and checking the configuration. */
@NullMarked
package org.raftactors.internal.support.settings;

import org.jspecify.annotations.NullMarked;
