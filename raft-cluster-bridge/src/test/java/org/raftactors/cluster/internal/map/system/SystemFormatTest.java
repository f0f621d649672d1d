package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.SystemCommand.NewReplica;
import org.raftactors.core.membership.ReplicaId;

/** These forms stand in logs and snapshots: they are read for ever, and may only grow. */
class SystemFormatTest {

  private static final String NODE =
      "{'id':{'value':'n1'},'store':'s1','host':'host1','port':7000,'zone':'','level':0,"
          + "'mayLead':true,'standing':'UP'}";

  private static final PartitionId P1 = new PartitionId(1);

  private static void assertCommand(String json, SystemCommand command) throws IOException {
    assertForm(SystemMachine.CODECS.command(), json, command);
  }

  private static <T> void assertForm(Codec<T> codec, String json, T value) throws IOException {
    CBORMapper cbor = new CBORMapper();
    String stored = json.replace('\'', '"');
    assertThat(cbor.readTree(codec.encode(value))).hasToString(stored);
    byte[] bytes = cbor.writeValueAsBytes(new ObjectMapper().readTree(stored));
    assertThat(codec.decode(bytes, 0, bytes.length)).isEqualTo(value);
  }

  @Test
  void commands_keepTheirForm() throws IOException {
    assertCommand(
        "{'type':'found','partitions':4,'nodes':[" + NODE + "]}",
        new SystemCommand.Found(4, List.of(TestMap.node(1))));
    assertCommand(
        "{'type':'node','expected':7,'node':" + NODE + "}",
        new SystemCommand.PutNode(7, TestMap.node(1)));
    assertCommand("{'type':'level','expected':7,'level':2}", new SystemCommand.RaiseLevel(7, 2));
    NewReplica voter = new NewReplica(new NodeId("n1"), ReplicaRole.VOTER);
    assertCommand(
        "{'type':'create','expected':7,'partitions':[{'name':'jobs','replicas':[{'node':"
            + "{'value':'n1'},'role':'VOTER'}],'factor':1,'eager':true}]}",
        new SystemCommand.Create(
            7, List.of(new SystemCommand.NewPartition("jobs", List.of(voter), 1, true))));
    assertCommand(
        "{'type':'remove','expected':7,'partition':{'value':1}}", new SystemCommand.Remove(7, P1));
    assertCommand(
        "{'type':'partition','expected':7,'partition':{'value':1},'factor':5,'eager':false}",
        new SystemCommand.Tune(7, P1, 5, false));
    assertCommand(
        "{'type':'assign','expected':7,'partition':{'value':1},'add':{'node':{'value':'n1'},"
            + "'role':'VOTER'},'remove':{'value':2}}",
        new SystemCommand.Assign(7, P1, Optional.of(voter), Optional.of(new ReplicaId(2))));
    assertCommand(
        "{'type':'assign','expected':7,'partition':{'value':1}}",
        new SystemCommand.Assign(7, P1, Optional.empty(), Optional.empty()));
    assertCommand(
        "{'type':'settled','expected':7,'partition':{'value':1},'index':9,'voters':[{'value':1}],"
            + "'learners':[{'value':3}],'lastReplica':4}",
        new SystemCommand.Settled(
            7, P1, 9, List.of(new ReplicaId(1)), List.of(new ReplicaId(3)), 4));
    assertCommand(
        "{'type':'setting','expected':7,'key':'app.a','value':'b'}",
        new SystemCommand.PutSetting(7, "app.a", "b"));
  }

  @Test
  void commandsOfPlans_keepTheirForm() throws IOException {
    assertCommand(
        "{'type':'plan-split','expected':7,'partition':{'value':1},'boundary':-2,'reason':'r'}",
        new SystemCommand.PlanSplit(7, P1, -2, "r"));
    assertCommand(
        "{'type':'plan-merge','expected':7,'one':{'value':1},'other':{'value':2},'reason':'r'}",
        new SystemCommand.PlanMerge(7, P1, new PartitionId(2), "r"));
    assertCommand(
        "{'type':'plan-removal','expected':7,'partition':{'value':1},'reason':'r'}",
        new SystemCommand.PlanRemoval(7, P1, "r"));
    assertCommand(
        "{'type':'decide-merge','expected':7,'plan':3,'sealed':{'plan':3,'time':9}}",
        new SystemCommand.DecideMerge(7, 3, new SealedState(3, 9)));
    assertCommand(
        "{'type':'abandon-plan','expected':7,'plan':3,'why':'w'}",
        new SystemCommand.AbandonPlan(7, 3, "w"));
    assertCommand(
        "{'type':'switch-plan','expected':7,'plan':3}", new SystemCommand.SwitchPlan(7, 3));
    assertCommand(
        "{'type':'finish-plan','expected':7,'plan':3}", new SystemCommand.FinishPlan(7, 3));
    assertCommand("{'type':'drop-plan','expected':7,'plan':3}", new SystemCommand.DropPlan(7, 3));
    assertCommand(
        "{'type':'resume-calls','expected':7,'cluster':'c'}",
        new SystemCommand.ResumeCalls(7, "c"));
  }

  @Test
  void plansInTheMap_keepTheirForm() throws IOException {
    Plans plans = new Plans();
    plans.enter(plans.remove(5), Plan.Phase.ABANDONED, Plan.Phase.DROPPED);
    plans.enter(plans.split(4), Plan.Phase.SWITCHED);
    plans.enter(plans.merge(1, 2), Plan.Phase.DECIDED);

    String stored =
        new CBORMapper().readTree(SystemMachine.STATE.encode(plans.map.now())).toString();

    assertThat(stored.replace('"', '\''))
        .contains(
            "'learners':[],'origin':{'parent':{'value':4},'generation':2}}",
            "'eager':false,'plan':{'id':2,'kind':'SPLIT','phase':'SWITCHED',",
            "'plan':{'id':3,'kind':'MERGE','phase':'DECIDED','source':{'value':2},'target':"
                + "{'value':1},'range':{'first':4611686018427387904,'last':9223372036854775807},"
                + "'sourceGeneration':1,'targetGeneration':3,'sealed':{'plan':3,'time':77},"
                + "'reason':'cold'}}",
            "'history':[{'id':1,'kind':'REMOVAL','phase':'DROPPED','source':{'value':5},"
                + "'sourceGeneration':1,'targetGeneration':0,'reason':'unused','failure':'overdue'}]}");
  }

  @Test
  void answers_keepTheirForm() throws IOException {
    Codec<SystemAnswer> codec = SystemMachine.CODECS.result();
    assertForm(codec, "{'type':'done','version':3,'id':5}", new SystemAnswer.Done(3, 5));
    assertForm(codec, "{'type':'stale','version':3}", new SystemAnswer.Stale(3));
    assertForm(
        codec,
        "{'type':'refused','reason':'BUSY','text':'wait'}",
        new SystemAnswer.Refused(SystemAnswer.Reason.BUSY, "wait"));
    assertForm(SystemMachine.CODECS.query(), "{'version':3}", new SystemQuery(3));
  }

  @Test
  void map_keepsItsForm() throws IOException {
    ClusterMap map = InitialMap.of(1, List.of(TestMap.node(1)));
    Move move = new Move(6);
    MappedPartition moving =
        map.partitions().at(0).with(map.partitions().at(0).replicas(), 1, 9, Optional.of(move));

    assertForm(
        CborCodec.evolving(ClusterMap.class),
        "{'version':1,'initialPartitions':1,'level':0,'nodes':["
            + NODE
            + "],'system':{'id':{'value':0},'generation':1,'genesis':{'voters':[{'value':1}],"
            + "'learners':[]},'replicas':[{'id':{'value':1},'node':{'value':'n1'},'role':'VOTER'}],"
            + "'lastReplica':1,'settledIndex':0,'factor':0,'eager':false},'partitions':[{'id':{'value':1},'range':{'first':0,'last':-1},'generation':1,"
            + "'genesis':{'voters':[{'value':1}],'learners':[]},'replicas':[{'id':{'value':1},"
            + "'node':{'value':'n1'},'role':'VOTER'}],'lastReplica':1,'settledIndex':9,"
            + "'move':{'id':6},'factor':0,'eager':false}],'lastPartition':1,'lastPlan':6,"
            + "'settings':{'replication-factor':'1'}}",
        map.with(moving, 6));
  }

  /** A replica of this release must not apply a part of a command that others apply as a whole. */
  @Test
  void commandWithAFieldOfALaterRelease_isNotRead() throws IOException {
    byte[] later =
        new CBORMapper()
            .writeValueAsBytes(
                new ObjectMapper()
                    .readTree("{\"type\":\"level\",\"expected\":7,\"level\":2,\"region\":\"x\"}"));

    assertThatThrownBy(() -> SystemMachine.CODECS.command().decode(later, 0, later.length))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("region");
  }
}
