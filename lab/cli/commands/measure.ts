import { resolve } from 'node:path';
import { measurementChecks } from '../../checks/parts/measurement-checks.ts';
import { measureCluster } from '../../real-cluster/measure-cluster.ts';
import { recordOfMeasurement } from '../../real-cluster/record/measurement-record.ts';
import { openStore } from '../../results/store/open-store.ts';
import { droppedEventResults, judgeRun } from '../../run/judge-run.ts';
import { measureRequest } from '../measure/measure-request.ts';
import { withOperator } from '../measure/operator.ts';
import { collect, outOption, reportsOption } from '../options.ts';
import { printJson, printNote } from '../output.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { exitCodeOf, reportRun } from '../results/print-run.ts';
import { writeReports } from '../results/run-reports.ts';

export const examples: Examples = [
  ['lab measure /mnt/share', 'on a client; cause the failover, then press Enter'],
  ['lab measure web1:/srv web2:/srv --max-stall 30', 'two clients, which also test a file lock'],
  ['lab measure web1:/srv --server nfs1 --server nfs2', 'also say who took over, and why it took so long'],
  ['lab measure web1:/srv -- ssh nfs1 reboot -f', 'lab runs your command, and ends by itself'],
  ['lab measure tcp://192.0.2.100:443 --for 10m', 'only connect'],
  ["lab measure /mnt/share --name 'Yearly drill'", 'give the report a title'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Measure what the clients of a real cluster see while you break it. lab writes only into new folders of its own, and removes them.',
    )
    .usage('<target...> [options] [-- <command that causes the fault>]')
    .argument('<target...>', 'a mounted folder as /path or host:/path, or [host:]tcp://address:port')
    .option('--server <host>', 'follow the journal of this server; repeatable', collect)
    .option('--sudo', 'read the servers with sudo, which must not ask for a password')
    .option('--max-stall <seconds>', 'longest stall that passes (default: no limit)')
    .option('--for <duration>', 'end after this time, e.g. 90s or 10m')
    .option('--client <command>', 'also repeat this command on the clients')
    .option('--set <name=value>', 'change probe.intervalMs, or a setting of --client; repeatable', collect)
    .option('--note <text>', 'a remark for the report')
    .option('--offline-limit <duration>', 'how long a client goes on without a connection to lab', '10m')
    .option('--ssh-config <file>', 'configuration file for ssh (default: your own)')
    .addOption(outOption)
    .addOption(reportsOption)
    .action(async (operands, _options, command) => {
      const options = command.optsWithGlobals();
      // LAB_NAME names a lab, and must not become the title of a measurement.
      const name = command.getOptionValueSourceWithGlobals('name') === 'cli' ? options.name : undefined;
      const request = measureRequest(context, operands, { ...options, name });
      const store = openStore(resolve(context.cwd, options.out));
      await store.makeReady();
      const seen = await withOperator(context, options, request, (operator) =>
        measureCluster(request, operator),
      );

      // The facts are saved first, so that they outlive a failure of the analysis.
      const { facts, files } = recordOfMeasurement(seen);
      const directory = await store.begin(
        { ...facts, broken: 'lab ended before it had judged the run' },
        files,
      );
      const record = judgeRun(facts, measurementChecks(facts), droppedEventResults(seen.journal));
      const { note } = await store.finish(record, null);
      if (note !== undefined) printNote(context, `note: ${note}`);

      await reportRun(context, { ...options, isSingleRun: true }, record, directory);
      await writeReports(context, options, [{ record, directory }], 0);
      if (options.json === true) {
        printJson(context, [record]);
        for (const leftover of seen.leftovers) printNote(context, `warning: ${leftover}`);
      }
      context.exitWith(exitCodeOf([record]));
    });
}
