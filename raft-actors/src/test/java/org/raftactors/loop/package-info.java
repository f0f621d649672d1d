@NullMarked
package org.raftactors.loop;

import org.jspecify.annotations.NullMarked;
