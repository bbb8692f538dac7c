import { memo, use } from 'react'
import { type Kit, KitContext } from '../../../node-core/view/kit.ts'
import { UnitContent as Shared, type UnitContentProps } from '../../../node-core/view/unit-content.ts'
import { ErrorBoundary } from '../boundary.tsx'
import { AgentSteps } from './agent-steps.tsx'
import { Attachment } from './attachment/attachment.tsx'
import { appKit, paperKit } from './kit.ts'
import { parseOnce } from './markdown/parsed.ts'
import { OnPaper } from './on-paper.ts'

const libraryKit: Kit = { ...appKit, AgentSteps, parse: parseOnce }

/** A unit of the library. */
export const UnitContent = memo(function UnitContent(props: UnitContentProps) {
  return (
    <KitContext value={use(OnPaper) ? paperKit : libraryKit}>
      {props.unit.kind === 'attachment' ? (
        <ErrorBoundary fallback={props.unit.name}>
          <Attachment unit={props.unit} />
        </ErrorBoundary>
      ) : (
        <Shared {...props} />
      )}
    </KitContext>
  )
})
