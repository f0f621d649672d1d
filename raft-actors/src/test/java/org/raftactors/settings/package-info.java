/** Tests of reading and checking the configuration. */
@NullMarked
package org.raftactors.settings;

import org.jspecify.annotations.NullMarked;
