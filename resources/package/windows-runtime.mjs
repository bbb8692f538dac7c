// @ts-check
// Ships the Visual C++ runtime, which some native modules import and neither Windows nor Electron supplies.
import { copyFileSync, existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

const runtimeName = /\b(?:vcruntime|msvcp)140(?:_\w+)?\.dll/gi

/**
 * Copies each runtime library beside the modules that import it. Node makes Windows search the module's folder, not the app's.
 * @param {string} app the staged app
 * @param {string} source a folder with the x64 runtime
 */
export function addWindowsRuntime(
  app,
  source = process.env['VIVIM_VC_RUNTIME'] ?? join(process.env['SystemRoot'] ?? 'C:/Windows', 'System32'),
) {
  for (const module of globSync('node_modules/**/*.node', { cwd: app }))
    for (const name of readFileSync(join(app, module), 'latin1').match(runtimeName) ?? []) {
      const library = name.toLowerCase()
      if (!existsSync(join(source, library)))
        throw new Error(
          `${module} needs ${library}, which is not in ${source}. ` +
            'Install the Microsoft Visual C++ Redistributable (x64), or set VIVIM_VC_RUNTIME to a folder that has the file.',
        )
      copyFileSync(join(source, library), join(app, dirname(module), library))
    }
}
