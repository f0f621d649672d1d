/** The journal in the simulation of whole nodes. {@code src/test/SIMULATION.md} describes it. */
package org.raftactors.journal.nodesim;
