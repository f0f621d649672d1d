@NullMarked
package org.raftactors.security;

import org.jspecify.annotations.NullMarked;
