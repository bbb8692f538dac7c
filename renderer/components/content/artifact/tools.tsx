import { Download, Maximize2 } from 'lucide-react'
import { createContext, use } from 'react'
import { factsOf } from '../../../../node-core/view/made/artifact.ts'
import type { Unit } from '../../../../node-core/view/unit.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button, IconButton } from '../../button.tsx'
import { CopyButton } from '../../copy-button.tsx'
import { fileName } from '../../format/file-name.ts'
import { downloadBlob } from '../../save-file.ts'

/** Opens a document beside the conversation. Only the readers provide it. */
export const OpenDocument = createContext<((unit: Unit) => void) | undefined>(undefined)

const endings: Record<string, string> = { text: 'md', page: 'html', picture: 'svg', diagram: 'mmd' }
/** A language that is not listed is saved as text, so that a post cannot choose an ending that the system would run. */
const codeEndings = new Map([
  ...Object.entries({
    python: 'py',
    typescript: 'ts',
    rust: 'rs',
    ruby: 'rb',
    kotlin: 'kt',
    csharp: 'cs',
    latex: 'tex',
    javascript: 'mjs',
  }),
  ...'jsx tsx css json yaml toml xml csv sql c cpp go java swift php r'.split(' ').map((name) => [name, name] as const),
])

export function DownloadButton({ unit }: { unit: Unit }) {
  const text = useText()
  const { shape, language } = factsOf(unit)
  const ending = endings[shape] ?? codeEndings.get(language) ?? 'txt'
  const title = unit.title || text(`content.artifact.${shape}`)
  const name = fileName(title.toLowerCase().endsWith(`.${ending}`) ? title.slice(0, -ending.length - 1) : title, ending)
  return (
    <IconButton
      label={text('content.artifact.download')}
      onClick={() => downloadBlob(new Blob([unit.text], { type: 'application/octet-stream' }), name)}
    >
      <Download size={16} aria-hidden />
    </IconButton>
  )
}

export function ArtifactTools({ unit }: { unit: Unit }) {
  const text = useText()
  const open = use(OpenDocument)
  if (!open)
    return (
      <>
        <CopyButton content={unit.text} />
        <DownloadButton unit={unit} />
      </>
    )
  return (
    <Button kind="quiet" onClick={() => open(unit)}>
      <Maximize2 size={16} aria-hidden />
      {text('content.artifact.open')}
    </Button>
  )
}
