/** The renderer's IPC contract for quick capture. */
import { z } from 'zod'

/** The route of the capture window. */
export const captureWindowPath = '/capture/alone'

/** An Electron accelerator: modifiers and one key, joined by “+”. */
export const accelerator = z
  .string()
  .max(60)
  .regex(
    /^(?:(?:CommandOrControl|Control|Command|Alt|Shift|Super)\+){1,4}(?:[A-Z0-9]|F[1-9]|F1[0-9]|F2[0-4]|Space|Up|Down|Left|Right)$/,
  )

/**
 * `off`: not set. `on`: registered globally. `taken`: used by another program. `wayland`: the compositor may silently ignore
 * it; users can bind `--capture` in their desktop settings.
 */
const shortcut = z.object({ keys: accelerator.nullable(), is: z.enum(['off', 'on', 'taken', 'wayland']) })
export type CaptureShortcut = z.output<typeof shortcut>

export const captureMethods = {
  /** Closes the capture window, after confirmation if it has unsaved text. */
  'capture.close': { input: z.undefined(), output: z.undefined() },
  'capture.shortcut': { input: z.undefined(), output: shortcut },
  /** Null removes the shortcut. */
  'capture.choose': { input: z.strictObject({ keys: accelerator.nullable() }), output: shortcut },
}
