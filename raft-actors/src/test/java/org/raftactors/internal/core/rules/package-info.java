/** One test class for each rule of the protocol, named after it. */
@NullMarked
package org.raftactors.internal.core.rules;

import org.jspecify.annotations.NullMarked;
