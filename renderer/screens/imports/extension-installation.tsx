/** The steps to install the browser extension: from the node's folder on the user's own computer, and from a ZIP file elsewhere. */
import { useState } from 'react'
import { capture } from '../../../node-core/contract/api/library/capture.ts'
import { useText } from '../../app/language/language.tsx'
import { useIsOwnComputer } from '../../app/own-computer.ts'
import { Button } from '../../components/button.tsx'
import { CodeLine } from '../../components/command.tsx'
import { CopyButton } from '../../components/copy-button.tsx'
import { Select } from '../../components/forms/fields.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Actions, HelpText } from '../../components/parts.tsx'
import { useSources } from '../../queries/library/sources.ts'
import { useNodeAddress } from '../../queries/node-address.ts'
import { useWrite } from '../../queries/write.ts'
import css from './extension-installation.module.css'

/** A page cannot link to these addresses, so the user copies them. */
const extensionPages = {
  Chrome: 'chrome://extensions',
  Edge: 'edge://extensions',
  Brave: 'brave://extensions',
  Firefox: 'about:debugging#/runtime/this-firefox',
} as const
type Browser = keyof typeof extensionPages

/** The desktop app cannot tell which browser the user has, and starts with Chrome. */
function thisBrowser(): Browser {
  const { userAgent } = navigator
  return userAgent.includes('Firefox/')
    ? 'Firefox'
    : userAgent.includes('Edg/')
      ? 'Edge'
      : 'brave' in navigator
        ? 'Brave'
        : 'Chrome'
}

const Copyable = ({ line }: { line: string }) => (
  <div className={css.copyable}>
    <CodeLine line={line} />
    <CopyButton content={line} />
  </div>
)

export function Installation() {
  const text = useText()
  const address = useNodeAddress()
  const installed = useSources().data?.extension
  const [browser, setBrowser] = useState(thisBrowser)
  const folder = useWrite(capture['extension-folder.write'])
  const usesFolder = useIsOwnComputer() && !folder.error
  const family = browser === 'Firefox' ? 'firefox' : 'chromium'
  const download = (
    <a href="/vivim-extension.zip" download>
      {text('extension.download')}
    </a>
  )
  return (
    <>
      {installed && (
        <Notice kind={installed.outdated ? 'warning' : 'note'}>
          <p role="status">{text(installed.outdated ? 'imports.extension.replace' : 'imports.extension.current')}</p>
        </Notice>
      )}
      <div className={css.browser}>
        <Select
          label={text('imports.extension.browser')}
          options={Object.keys(extensionPages).map((name) => [name, name])}
          value={browser}
          onChange={({ target }) => setBrowser(target.value as Browser)}
        />
      </div>
      <ErrorNotice error={folder.error} />
      <ol className={css.steps}>
        <li>
          {!usesFolder ? (
            download
          ) : folder.answer ? (
            <>
              <p role="status">{text('imports.extension.written')}</p>
              <Copyable line={folder.answer.path} />
            </>
          ) : (
            <>
              <p>{text('imports.extension.write.lead')}</p>
              <Actions>
                <Button kind="primary" aria-busy={folder.isPending} onClick={() => folder.run({})}>
                  {text('imports.extension.write')}
                </Button>
              </Actions>
            </>
          )}
        </li>
        <li>
          <p>{text(usesFolder ? `imports.extension.load.${family}` : `extension.${family}.steps`)}</p>
          <Copyable line={extensionPages[browser]} />
        </li>
        <li>
          <p>{text('extension.connect.steps')}</p>
          <Copyable line={location.protocol === 'https:' ? location.origin : (address ?? '')} />
        </li>
      </ol>
      <HelpText>{text('extension.terms')}</HelpText>
      {usesFolder && (
        <HelpText>
          {text('imports.extension.elsewhere')} {download}
        </HelpText>
      )}
    </>
  )
}
