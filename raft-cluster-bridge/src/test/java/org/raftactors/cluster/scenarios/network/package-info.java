/** Tests how nodes find each other, and what cuts and changed addresses do to them. */
package org.raftactors.cluster.scenarios.network;
