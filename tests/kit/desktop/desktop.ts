/** Separate from the launchers, so that the node's tests do not import browser types. */
import { chromiumMissing } from '../browser/chromium.ts'

/** Why the app cannot be launched on this machine, or undefined where it can. */
export const desktopMissing = async (): Promise<string | undefined> =>
  process.env['VIVIM_DESKTOP'] === 'electron' ? undefined : await chromiumMissing()
