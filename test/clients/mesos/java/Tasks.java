import com.mesosphere.mesos.rx.java.SinkOperations;
import com.mesosphere.mesos.rx.java.protobuf.ProtobufMesosClientBuilder;
import com.mesosphere.mesos.rx.java.protobuf.SchedulerCalls;
import com.mesosphere.mesos.rx.java.util.UserAgentEntries;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.mesos.v1.Protos.*;
import org.apache.mesos.v1.scheduler.Protos.Call;
import org.apache.mesos.v1.scheduler.Protos.Event;
import rx.Observable;

/** Launches tasks and prints their events. Usage: Tasks &lt;tasks&gt; &lt;command&gt; &lt;master URL&gt;... */
public class Tasks {
    private final int wanted;
    private final String command;
    private int launched;
    private FrameworkInfo framework =
        FrameworkInfo.newBuilder().setUser("root").setName("maven-client").setFailoverTimeout(120).build();

    private Tasks(int wanted, String command) {
        this.wanted = wanted;
        this.command = command;
    }

    public static void main(String[] args) throws Exception {
        Tasks tasks = new Tasks(Integer.parseInt(args[0]), args[1]);
        // The library does not fail over to another master when the stream ends.
        for (int master = 0; ; master = (master + 1) % (args.length - 2)) {
            try {
                tasks.follow(URI.create(args[2 + master] + "/api/v1/scheduler"));
            } catch (Throwable error) {
                log("ERROR", error.toString());
            }
            Thread.sleep(500);
        }
    }

    private void follow(URI master) throws Throwable {
        Call.Builder subscribe = Call.newBuilder().setType(Call.Type.SUBSCRIBE)
            .setSubscribe(Call.Subscribe.newBuilder().setFrameworkInfo(framework));
        if (framework.hasId()) subscribe.setFrameworkId(framework.getId());
        ProtobufMesosClientBuilder.schedulerUsingProtos()
            .mesosUri(master)
            .applicationUserAgentEntry(UserAgentEntries.literal("maven-client", "1"))
            .subscribe(subscribe.build())
            .processStream(events -> events.flatMap(event -> Observable.from(respond(event)))
                .map(call -> Optional.of(SinkOperations.create(call))))
            .build().openStream().await();
    }

    private List<Call> respond(Event event) {
        List<Call> calls = new ArrayList<>();
        if (event.getType() == Event.Type.SUBSCRIBED) {
            framework = framework.toBuilder().setId(event.getSubscribed().getFrameworkId()).build();
            log("SUBSCRIBED", framework.getId().getValue());
        } else if (event.getType() == Event.Type.OFFERS) {
            for (Offer offer : event.getOffers().getOffersList()) calls.add(accept(offer));
        } else if (event.getType() == Event.Type.UPDATE) {
            TaskStatus status = event.getUpdate().getStatus();
            log(status.getTaskId().getValue(), status.getState().toString());
            if (status.hasUuid())
                calls.add(SchedulerCalls.ackUpdate(framework.getId(), status.getUuid(), status.getAgentId(), status.getTaskId()));
        }
        return calls;
    }

    /** Launches the remaining tasks. Accepting an offer without tasks declines it. */
    private Call accept(Offer offer) {
        Offer.Operation.Launch.Builder launch = Offer.Operation.Launch.newBuilder();
        for (; launched < wanted; launched++) {
            String name = "work-" + launched;
            launch.addTaskInfos(TaskInfo.newBuilder().setName(name).setTaskId(TaskID.newBuilder().setValue(name))
                .setAgentId(offer.getAgentId()).addResources(scalar("cpus", 0.1)).addResources(scalar("mem", 32))
                .setCommand(CommandInfo.newBuilder().setValue(command)));
        }
        return Call.newBuilder().setType(Call.Type.ACCEPT).setFrameworkId(framework.getId())
            .setAccept(Call.Accept.newBuilder().addOfferIds(offer.getId())
                .addOperations(Offer.Operation.newBuilder().setType(Offer.Operation.Type.LAUNCH).setLaunch(launch)))
            .build();
    }

    private static Resource scalar(String name, double value) {
        return Resource.newBuilder().setName(name).setType(Value.Type.SCALAR)
            .setScalar(Value.Scalar.newBuilder().setValue(value)).build();
    }

    private static void log(String... words) {
        System.out.println(String.join(" ", words));
    }
}
