/** The journal in the simulation of whole nodes. {@code TESTING.md} describes it. */
package org.raftactors.journal.nodesim;
