/** Persists window bounds, zoom and routes between runs. */
import { z } from 'zod'
import { readJsonFile, writeSmallFile } from '../small-file.ts'

const side = z.int().min(-100_000).max(100_000)
/** A UI route with its query. It contains IDs and screen names, never library content. */
const path = z
  .string()
  .max(500)
  .regex(/^\/(?!\/)[A-Za-z0-9/._?=&-]*$/)
const place = z.object({
  x: side.exactOptional(),
  y: side.exactOptional(),
  width: z.int().min(360).max(20_000),
  height: z.int().min(320).max(20_000),
})
export type WindowBounds = z.output<typeof place>

const window = place.extend({ mode: z.enum(['normal', 'maximized', 'full-screen']).catch('normal'), path: path.catch('/') })
/** A window's normal bounds, display mode and route. */
export type WindowState = z.output<typeof window>

/** The range in which the UI remains usable. */
const zoom = z.number().min(-3).max(5)
const kept = z.object({ zoom: zoom.catch(0), windows: z.array(window).max(20) })
export type SavedWindows = z.output<typeof kept>

/** A display's work area. */
export interface Area {
  x: number
  y: number
  width: number
  height: number
}

export const defaultWindowState: WindowState = { width: 1120, height: 760, mode: 'normal', path: '/' }

/** Reads the saved state. Defaults to one window if the file is missing or corrupt. */
export function readWindows(file: string): SavedWindows {
  const found = readJsonFile(file, kept) ?? { zoom: 0, windows: [] }
  return found.windows.length > 0 ? found : { ...found, windows: [defaultWindowState] }
}

/** Saves the state. On failure, the previous file remains. */
export function writeWindows(file: string, windows: SavedWindows): void {
  writeSmallFile(file, JSON.stringify(windows))
}

/** Extracts the route to save from a URL. Returns `/` if it is invalid. */
export function pathOf(url: string): string {
  const { pathname, search } = URL.canParse(url) ? new URL(url) : { pathname: '/', search: '' }
  const whole = path.safeParse(pathname + search)
  return whole.success ? whole.data : '/'
}

/** Changes the zoom by half a level (one level is 20%) within the limits. A step of 0 resets it. */
export const zoomed = (level: number, step: 1 | 0 | -1): number => (step === 0 ? 0 : Math.min(5, Math.max(-3, level + step / 2)))

/** Drops the position if it is off screen, for example after a display was unplugged. */
export function onScreen<P extends WindowBounds>(wanted: P, areas: readonly Area[]): P {
  const { x, y, ...rest } = wanted
  // Enough of the title bar must be visible to drag the window.
  const reachable =
    x !== undefined &&
    y !== undefined &&
    areas.some(
      (area) => x + wanted.width - 80 > area.x && x + 80 < area.x + area.width && y >= area.y && y + 40 < area.y + area.height,
    )
  return reachable ? wanted : (rest as P)
}

/** Offsets a new window from an existing one. */
export const cascadeFrom = ({ x, y, width, height }: Area): WindowBounds => ({ x: x + 28, y: y + 28, width, height })
