/** The journal in the simulation of whole nodes. {@code src-docs/simulators.md} describes it. */
package org.raftactors.journal.nodesim;
