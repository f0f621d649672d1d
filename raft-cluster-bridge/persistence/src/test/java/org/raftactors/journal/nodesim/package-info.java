/** The journal in the simulation of whole nodes. The README here describes it. */
package org.raftactors.journal.nodesim;
