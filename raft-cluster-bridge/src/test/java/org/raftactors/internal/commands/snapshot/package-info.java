/** Substitutes, for tests of nodes, of parts of the snapshots that no other package sees. */
package org.raftactors.internal.commands.snapshot;
