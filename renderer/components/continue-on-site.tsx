/**
 * Hands a whole conversation to a chat site: as copied text if it fits the message box, and otherwise as a file to attach.
 * The text never goes into the URL, which browsers and servers log.
 */
import { Copy, Download } from 'lucide-react'
import { useState } from 'react'
import { continuationBudgets } from '../../node-core/contract/library/continuation.ts'
import type { History } from '../../node-core/contract/library/history.ts'
import { useText } from '../app/language/language.tsx'
import { Button } from './button.tsx'
import { copyText } from './copy-text.ts'
import { fileName } from './format/file-name.ts'
import { TextArea } from './forms/fields.tsx'
import { Notice } from './notice.tsx'
import { Actions, HelpText } from './parts.tsx'
import { downloadBlob } from './save-file.ts'

const sites = [
  { name: 'ChatGPT', url: 'https://chatgpt.com/' },
  { name: 'Claude', url: 'https://claude.ai/new' },
  { name: 'Gemini', url: 'https://gemini.google.com/app' },
] as const
type Site = (typeof sites)[number]
type Prepared = History & { title: string }

const MAX_NAMED_FILES = 3
/** A file without a name has its provider's id instead, which tells the user nothing. */
const PROVIDER_ID = /^(?:lib)?file[-_][a-z\d]{16}|^[\da-f-]{32}/i

const needsFile = ({ prompt }: History): boolean => prompt.length > continuationBudgets.prompt

interface Props {
  /** If preparing has a side effect, this is undefined until the user's click has called `prepare`. */
  prepared: Prepared | undefined
  /** Gives undefined after an error that the caller shows. */
  prepare?(): Promise<Prepared | undefined>
}

export function ContinueOnSite({ prepared, prepare }: Props) {
  const text = useText()
  const [outcome, setOutcome] = useState<{ site: Site | undefined; file: string | undefined } | 'refused'>()
  async function hand(site?: Site): Promise<void> {
    const history = prepared ?? (await prepare?.())
    if (!history) return
    const file = needsFile(history) ? fileName(history.title, 'txt') : undefined
    if (file) downloadBlob(new Blob([history.prompt], { type: 'text/plain;charset=utf-8' }), file)
    // Copying needs the focus, which the new tab takes.
    else if (!(await copyText(history.prompt))) return setOutcome('refused')
    setOutcome({ site, file })
    // The app first asks where to save a file, and the browser would cover that dialog. The notice links to the site.
    if (site && !(file && 'vivim' in window)) window.open(site.url, '_blank', 'noopener,noreferrer')
  }
  const isFile = prepared !== undefined && needsFile(prepared)
  return (
    <>
      {prepared && <TextArea label={text('agents.continue.preview')} value={prepared.prompt} rows={10} readOnly />}
      <p>{text(isFile ? 'agents.continue.sites.file' : 'agents.continue.sites')}</p>
      <Actions>
        {sites.map((site) => (
          <Button key={site.name} onClick={({ detail }) => detail > 1 || void hand(site)}>
            {site.name}
          </Button>
        ))}
        <Button kind="quiet" onClick={({ detail }) => detail > 1 || void hand()}>
          {isFile ? <Download size={16} aria-hidden /> : <Copy size={16} aria-hidden />}
          {text(isFile ? 'agents.continue.file' : 'agents.continue.prompt')}
        </Button>
      </Actions>
      {outcome === 'refused' && <Notice kind="warning">{text('app.copy.refused')}</Notice>}
      {typeof outcome === 'object' && (
        <Notice>
          <p role="status">
            {outcome.file ? text('agents.continue.attach', { file: outcome.file }) : text('agents.continue.paste')}{' '}
            {outcome.site && (
              <a href={outcome.site.url} target="_blank" rel="noopener noreferrer">
                {text('agents.continue.open', { name: outcome.site.name })}
              </a>
            )}
          </p>
        </Notice>
      )}
      {prepared && <Cut {...prepared} />}
      <HelpText>
        {text('agents.continue.lead')} {prepared && <MissingFiles names={prepared.missingFiles} />}
      </HelpText>
    </>
  )
}

function MissingFiles({ names }: { names: readonly string[] }) {
  const text = useText()
  if (names.length === 0) return null
  const count = names.length
  const named = names.filter((name) => !PROVIDER_ID.test(name)).slice(0, MAX_NAMED_FILES)
  if (named.length === 0) return text('agents.continue.missing.unnamed', { count })
  return text('agents.continue.missing', { count, names: named.join(', ') + (count > named.length ? ', …' : '') })
}

export function Cut({ omitted, budget }: { omitted: number; budget: number }) {
  const text = useText()
  return omitted > 0 && <Notice kind="warning">{text('agents.continue.cut', { omitted, budget })}</Notice>
}
