import { withCommands } from '../../results/command-settings.ts';
import type { NightCell } from '../../results/nights/night.ts';
import { concealedCommand } from '../../util/files/private-commands.ts';

/**
 * Older nights have the user's whole commands in their settings. Conceals them, so that a night that is resumed
 * does not store them again. This writes a private file, so it is not done for a night that is only read.
 */
export function withConcealedCommands<Cell extends Pick<NightCell, 'settings'>>(cell: Cell): Cell {
  return { ...cell, settings: withCommands(cell.settings, concealedCommand) };
}
