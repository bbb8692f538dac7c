/**
 * Entry point of the desktop app's node, which runs in a utility process and talks to the app over a message port. It
 * reports its address, keeps the windows' session renewed, and exits on request or when the app exits.
 */
import { createDesktop, type Port } from './desktop/desktop.ts'

/** The utility process's message port to its parent. */
const port: unknown = Reflect.get(process, 'parentPort')
if (!isPort(port)) {
  process.stderr.write('This entry point is for the desktop app. Run “vivim serve” instead.\n')
  process.exit(2)
}
const app = Number(process.argv[2])
if (!Number.isInteger(app) || app <= 0) {
  process.stderr.write('The app’s process ID is required.\n')
  process.exit(2)
}
// A utility process only warns on unhandled rejections. Crash as Node.js does, so the app restarts the broken node.
process.on('unhandledRejection', (error) => {
  throw error
})
await createDesktop(port, import.meta.dirname, process.env, app)

function isPort(value: unknown): value is Port {
  return typeof value === 'object' && value !== null && 'on' in value && 'postMessage' in value
}
