@NullMarked
package org.raftactors.remoting;

import org.jspecify.annotations.NullMarked;
