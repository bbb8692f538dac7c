/** How Mermaid is run. It needs no DOM, so the app runs it in a worker and the node in an empty context, and both can stop it. */

export const diagramLimits = { characters: 20_000, milliseconds: 5000 } as const

/** A diagram's own directives cannot change these settings. */
export const mermaidOptions = {
  lenient: true,
  config: { securityLevel: 'strict', maxEdges: 500, maxTextSize: diagramLimits.characters, suppressErrorRendering: true },
} as const

/**
 * A node's label in brackets or braces, or an edge's label. Doubled brackets such as `[(` set a node's shape, and do not match.
 */
const label =
  /"[^"\n]*"|(?<=[\p{L}\p{N}_])(?:\[(?![[(/\\"])(?:(?:[^[\]"\n]|\[[^[\]"\n]*\])+)\]|\{(?![{"])[^{}"\n]+\}|\((?![(["])(?:(?:[^()"\n]|\([^()"\n]*\))+)\))|(?<=[->=.] ?)\|[^|"\n]+\|/gu

/** Models leave brackets in a flowchart's labels unquoted, which Mermaid refuses. */
export function withQuotedLabels(source: string): string {
  if (!/^[ \t]*(?:flowchart|graph)\b/m.test(source)) return source
  return source.replace(/^(?![ \t]*(?:%%|style |classDef |linkStyle |click )).+/gm, (line) =>
    line.replace(label, (whole) => {
      const inside = whole.slice(1, -1)
      return whole.startsWith('"') || !/[()[\]{}]/.test(inside) ? whole : `${whole[0]}"${inside}"${whole.at(-1)}`
    }),
  )
}
