/** Tests of the callers, and of the starter project on a network with faults. */
@NullMarked
package org.raftactors.examples.service;

import org.jspecify.annotations.NullMarked;
