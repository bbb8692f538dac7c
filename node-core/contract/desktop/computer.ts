/** Desktop integration: preferences, system capabilities and crash reports. */
import { z } from 'zod'

/** The user's desktop preferences. */
export const computerChoices = z.strictObject({
  /** Start in the background at login. */
  startAtLogin: z.boolean(),
  /** Keep the computer from sleeping while it is on mains power. */
  stayAwake: z.boolean(),
  /** Behavior after the last window closes. `auto` keeps running if there is a tray, and otherwise asks. */
  whenClosed: z.enum(['auto', 'stay', 'quit']),
  /** Show titles of recent conversations in the tray's menu. */
  trayTitles: z.boolean(),
  /** Allow file transfers and maintenance on metered networks and on battery. */
  anyNetwork: z.boolean(),
  /** Treat this network as metered, for systems that do not report it. */
  meteredHere: z.boolean(),
})
export type ComputerChoices = z.output<typeof computerChoices>

/** Detected system capabilities. */
const computerFacts = z.object({
  /** Whether a system tray is available. */
  tray: z.boolean(),
  /** Whether the system reports metered networks. */
  knowsMetered: z.boolean(),
  /** Whether the full renderer sandbox is active. Some systems deny it to AppImages. */
  sandbox: z.boolean(),
})

/** One crash. Times are milliseconds since 1970. */
export const crashReport = z.object({
  what: z.enum(['node', 'window', 'app']),
  at: z.int().min(0),
  /** The process's exit code. */
  code: z.int(),
  /** How long it ran, in milliseconds; null where that is not known. */
  ran: z.int().min(0).nullable(),
  /** Whether startup had completed. */
  ready: z.boolean(),
  version: z.string().max(40),
  /** Platform and architecture, such as `linux x64`. */
  system: z.string().max(80),
  /** The last lines of output, with personal data removed. */
  lines: z.array(z.string().max(240)).max(40),
})
export type CrashReport = z.output<typeof crashReport>

/** The state of the node process, shown while the library is unavailable. */
export const nodeProcessState = z.discriminatedUnion('state', [
  z.object({ state: z.literal('starting') }),
  z.object({ state: z.literal('ready') }),
  z.object({ state: z.literal('failed'), code: z.string().max(60), text: z.string().max(2000), again: z.boolean() }),
  z.object({ state: z.literal('given-up'), ends: z.int().min(0) }),
  z.object({ state: z.literal('stopped') }),
])
export type NodeProcessState = z.output<typeof nodeProcessState>

const nothing = z.undefined()
const computer = z.object({ choices: computerChoices, facts: computerFacts })

export const computerMethods = {
  'computer.get': { input: nothing, output: computer },
  'computer.set': { input: computerChoices.partial(), output: computer },
  /** Crashes, the newest first. */
  'reports.list': { input: nothing, output: z.array(crashReport) },
  /** Opens the folder of the reports. */
  'reports.show': { input: nothing, output: nothing },
  'reports.clear': { input: nothing, output: nothing },
  'node.standing': { input: nothing, output: nodeProcessState },
  /** Restarts the node immediately after a failure. */
  'node.start': { input: nothing, output: nothing },
  /**
   * Turns local network access on (after confirmation) or off. Resolves once the node has restarted. `done` is false if the
   * user declined.
   */
  'network.set': { input: z.strictObject({ open: z.boolean() }), output: z.object({ done: z.boolean() }) },
  /** Opens the data directory. Error: `unavailable` if the node has not started yet. */
  'data.show': { input: nothing, output: nothing },
  'app.quit': { input: nothing, output: nothing },
} as const

export const computerEvent = z.object({ type: z.literal('node'), currentState: nodeProcessState })
