@NullMarked
package org.raftactors.internal.support.loop;

import org.jspecify.annotations.NullMarked;
