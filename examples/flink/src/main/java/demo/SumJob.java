package demo;

import java.util.List;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.GlobalConfiguration;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.filesystem.bucketassigners.BasePathBucketAssigner;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An ordinary Flink job: it writes each of the numbers 0, 1, 2, ... with the sum so far. Each checkpoint commits a file. */
public final class SumJob {
    private static final Logger LOG = LoggerFactory.getLogger(SumJob.class);

    private SumJob() {}

    /** Submits the job. Arguments: the directory of config.yaml, and the one for the output. */
    public static void main(String[] args) throws Exception {
        var numbers =
                new DataGeneratorSource<Long>(n -> n, Long.MAX_VALUE, RateLimiterStrategy.perSecond(10), Types.LONG);
        var files = FileSink.forRowFormat(new Path(args[1]), new SimpleStringEncoder<String>())
                .withBucketAssigner(new BasePathBucketAssigner<>())
                .withRollingPolicy(OnCheckpointRollingPolicy.build())
                .build();
        var flink = new StreamExecutionEnvironment(GlobalConfiguration.loadConfiguration(args[0]));
        flink.fromSource(numbers, WatermarkStrategy.noWatermarks(), "numbers")
                .map(new Sum())
                .sinkTo(files);
        flink.executeAsync("sum");
    }

    /** {@link History} reads its log lines. */
    private static final class Sum implements MapFunction<Long, String>, CheckpointedFunction, CheckpointListener {
        @SuppressWarnings("NullAway.Init") // Flink calls initializeState first
        private transient ListState<Long> state;

        private long sum;

        @Override
        public void initializeState(FunctionInitializationContext context) throws Exception {
            state = context.getOperatorStateStore().getListState(new ListStateDescriptor<>("sum", Types.LONG));
            state.get().forEach(stored -> sum = stored);
            LOG.info(
                    "The sum starts from checkpoint {}",
                    context.getRestoredCheckpointId().orElse(0));
        }

        @Override
        public String map(Long number) {
            sum += number;
            return number + " " + sum;
        }

        @Override
        public void snapshotState(FunctionSnapshotContext context) throws Exception {
            state.update(List.of(sum));
        }

        @Override
        public void notifyCheckpointComplete(long id) {
            LOG.info("The sum is safe in checkpoint {}", id);
        }
    }
}
