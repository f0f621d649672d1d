@NullMarked
package org.raftactors.internal.commands.snapshot;

import org.jspecify.annotations.NullMarked;
