/** Tests the meaning and the outcomes of writes and reads. */
package org.raftactors.cluster.scenarios.requests;
