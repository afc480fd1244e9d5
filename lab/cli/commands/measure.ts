import { resolve } from 'node:path';
import { measureCluster } from '../../real-cluster/measure-cluster.ts';
import type { LocalFolders } from '../../real-cluster/request.ts';
import { makeReady } from '../../store/open-store.ts';
import { ensureResultsAreSafe, makePrivateFolder } from '../measure/folders.ts';
import { measureRequest } from '../measure/measure-request.ts';
import { withOperator } from '../measure/operator.ts';
import { reportMeasurement } from '../measure/report-measurement.ts';
import { collect, outOption, reportsOption } from '../options.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { exitCodeOf } from '../results/print-run.ts';

export const examples: Examples = [
  ['lab measure /mnt/share', 'on a client; cause the failover, then press Enter'],
  ['lab measure web1:/srv web2:/srv --rto 30', 'two clients, which also test a file lock'],
  ['lab measure web1:/srv --server nfs1 --server nfs2', 'also say who took over, and why it took so long'],
  ['lab measure web1:/srv -- virsh destroy nfs1', 'lab runs your command, and ends by itself'],
  ['lab measure postgres://app@db/app --rto 30 --rpo 5', 'commit rows, and count the lost ones'],
  ['lab measure https://example.org/health --for 10m', 'only send requests'],
  ["lab measure --client './order.sh'", 'measure your own client'],
  ["lab measure /mnt/share --name 'Yearly drill'", 'give the report a title'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Measure what the clients of a real cluster see while you break it. lab writes only into new folders, tables and keys of its own, and removes them.',
    )
    .usage('[target...] [options] [-- <command that causes the fault>]')
    .argument(
      '[target...]',
      'a mounted folder, or a postgres, mysql, redis, https, http or tcp URL; host: in front names a client',
    )
    .option('--server <host>', 'follow the journal of this server; repeatable', collect)
    .option('--log <file>', 'also read this log file on the servers; repeatable', collect)
    .option('--sudo', 'read the servers with sudo, which must not ask for a password')
    .option('--rto <time>', 'recovery time objective: the longest stall that passes (default: no limit)')
    .option('--max-stall <time>', 'another name for --rto')
    .option('--rpo <time>', 'recovery point objective: seconds of writes that may be lost (default: none)')
    .option('--for <time>', 'end after this time, e.g. 90s or 10m')
    .option('--client <command>', 'repeat this command on the clients; it needs no target')
    .option('--set <name=value>', 'change probe.intervalMs, or a setting of --client; repeatable', collect)
    .option('--note <text>', 'a remark for the report')
    .option('--offline-limit <time>', 'how long a client goes on without a connection to lab', '10m')
    .option('--ssh-config <file>', 'configuration file for ssh (default: your own)')
    .addOption(outOption)
    .addOption(reportsOption)
    .action(async (operands, _options, command) => {
      const options = command.optsWithGlobals();
      // LAB_NAME names a lab, and must not become the title of a measurement.
      const name = command.getOptionValueSourceWithGlobals('name') === 'cli' ? options.name : undefined;
      const request = measureRequest(context, operands, { ...options, name });
      const folders: LocalFolders = {
        prepareResults: async (measured) => {
          await ensureResultsAreSafe(context, options, measured);
          await makeReady(resolve(context.cwd, options.out));
        },
        makePrivate: (measured) => makePrivateFolder(context, options, measured),
      };
      const made = await withOperator(context, options, request, (operator) =>
        measureCluster(request, operator, folders),
      );
      const record = await reportMeasurement(context, options, made);
      context.exitWith(exitCodeOf([record]));
    });
}
