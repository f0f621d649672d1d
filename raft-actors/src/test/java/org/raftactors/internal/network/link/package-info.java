@NullMarked
package org.raftactors.internal.network.link;

import org.jspecify.annotations.NullMarked;
