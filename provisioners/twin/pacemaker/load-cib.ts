import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { file, run } from '../../parts/guest/steps.ts';
import type { Layout } from '../layout/layout.ts';

export const cibFile = '/root/lab-cib.xml';

/**
 * Commands that upgrade the CIB. It was read with Pacemaker 2.1, and has elements that 3.0 accepts only after
 * an upgrade.
 */
const upgrade = [
  `{ echo '<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">'; cat ${cibFile}; echo '<status/></cib>'; } >${cibFile}.old`,
  `CIB_file=${cibFile}.old cibadmin --upgrade --force`,
  `CIB_file=${cibFile}.old cibadmin --query --scope configuration >${cibFile}`,
];

/** A change plan may have added resources with other ids for their options, which a merge would repeat. */
const replaceResources = `sed -n '/<resources>/,/<.resources>/p' ${cibFile} | cibadmin --replace --scope resources --xml-pipe`;

/** Returns the steps that replace Pacemaker's configuration with this XML, or merge the XML into it. */
export function loadCibSteps(
  { system }: Layout,
  nodes: readonly string[],
  xml: string,
  how: '--replace' | '--modify',
): PlanStep[] {
  return [
    file(nodes, cibFile, xml),
    run(nodes, 'Load the configuration', [
      ...(system.release === 12 ? [] : upgrade),
      ...(how === '--modify' ? [replaceResources] : []),
      `cibadmin ${how} --scope configuration --xml-file ${cibFile}`,
    ]),
  ];
}
