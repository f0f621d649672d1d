/** Schedules, their steps and triggers, and the site on which they act. */
package org.raftactors.cluster.nodesim.schedule;
