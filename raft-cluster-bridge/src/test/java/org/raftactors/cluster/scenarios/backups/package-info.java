/** Tests backups, restores, standbys and copies of the directories of nodes. */
package org.raftactors.cluster.scenarios.backups;
