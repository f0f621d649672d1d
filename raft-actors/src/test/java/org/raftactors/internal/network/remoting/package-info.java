@NullMarked
package org.raftactors.internal.network.remoting;

import org.jspecify.annotations.NullMarked;
