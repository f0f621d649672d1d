@NullMarked
package org.raftactors.internal.support.security;

import org.jspecify.annotations.NullMarked;
