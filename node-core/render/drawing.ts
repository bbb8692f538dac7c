/** Draws pictures and diagrams for pages without script. */
import { readdirSync, readFileSync } from 'node:fs'
import { createContext, runInContext, Script } from 'node:vm'
import { diagramLimits, mermaidOptions, withQuotedLabels } from '../view/made/diagram.ts'
import { type SvgImage, svgImage } from '../view/made/svg.ts'

let mermaid: Script | undefined

/** Mermaid's browser file. A build has it among the window's files, under a name with a hash. */
function mermaidFile(): URL {
  if (import.meta.url.endsWith('.ts')) return new URL('../../node_modules/mermaid/dist/mermaid.min.js', import.meta.url)
  const assets = new URL('../renderer/assets/', import.meta.url)
  return new URL(readdirSync(assets).find((name) => /^vendor-mermaid.*\.js$/.test(name)) ?? 'vendor-mermaid.js', assets)
}

/**
 * Draws one page's diagrams. After one has run out of time, the others are not tried. Mermaid's context has no modules, network,
 * timers or `eval`.
 */
export function createDrawer(
  milliseconds: number = diagramLimits.milliseconds,
): (shape: 'picture' | 'diagram', source: string) => SvgImage | 'failed' {
  let context: Record<string, unknown> | undefined
  let hasTimedOut = false
  function svgOf(source: string): string {
    if (source.length > diagramLimits.characters || hasTimedOut) return ''
    if (!context) {
      mermaid ??= new Script(readFileSync(mermaidFile(), 'utf8'))
      context = createContext(Object.create(null), {
        microtaskMode: 'afterEvaluate',
        codeGeneration: { strings: false, wasm: false },
      })
      mermaid.runInContext(context)
    }
    Object.assign(context, { source: withQuotedLabels(source), svg: '' })
    try {
      const code = `mermaid.render('diagram', source, ${JSON.stringify(mermaidOptions)}).then((result) => { svg = result.svg }, () => {})`
      runInContext(code, context, { timeout: milliseconds })
      return String(context['svg'])
    } catch {
      hasTimedOut = true
      return ''
    }
  }
  const drawn = new Map<string, SvgImage | 'failed'>()
  return (shape, source) => {
    const key = shape + source
    const image = drawn.get(key) ?? svgImage(shape === 'diagram' ? svgOf(source) : source) ?? 'failed'
    drawn.set(key, image)
    return image
  }
}
