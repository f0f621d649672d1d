@NullMarked
package org.raftactors.internal.commands.backup;

import org.jspecify.annotations.NullMarked;
