/** Additional styles for what the script adds to a run's page. The colours are in reports/shared/html-style.ts. */
export const runStyle = `
:root{--inspector:min(24rem,48dvh);--chosen:color-mix(in srgb,var(--accent) 14%,transparent)}
html:has(#inspector:not([hidden])){padding-bottom:var(--inspector);scroll-padding-bottom:calc(var(--inspector) + .5rem)}
button{font:inherit;font-size:.8125rem;color:inherit;background:var(--card);border:1px solid var(--strong);border-radius:.35rem;padding:.15rem .6rem;cursor:pointer}
button.copy{margin-left:.5rem}
pre+button.copy{margin:-.5rem 0 .8rem}
button.moment{font:inherit;color:var(--accent);background:none;border:0;padding:.3rem;margin:-.3rem;text-decoration:underline dotted;text-underline-offset:.2em}
.part,.chart[role=slider]{cursor:pointer;-webkit-user-select:none;user-select:none}
.part.chosen{outline:2px solid var(--ink);outline-offset:1px}
tr:has(.chosen){background:var(--chosen)}
.readout{color:var(--soft);margin:.4rem 0 0 var(--gutter);font-size:.875rem}
.marks{position:absolute;inset:0 0 1.5rem var(--gutter);pointer-events:none;overflow:hidden}
.marks div{position:absolute;top:0;bottom:0}
.marks .pointed{border-left:1px solid var(--soft)}
.marks .marked{min-width:2px;margin-left:-1px;background:var(--chosen);border-right:2px solid var(--accent)}
#inspector{position:fixed;inset:auto 0 0;z-index:4;height:var(--inspector);padding:.5rem 1rem;background:var(--card);border-top:2px solid var(--accent);border-radius:0;outline:0;box-shadow:0 -.3rem 1rem rgba(0,0,0,.15);font-size:.8125rem;overflow-y:auto;overscroll-behavior:contain}
#inspector:not([hidden]){display:flex;flex-direction:column;gap:.4rem}
#inspector p{margin:0}
.toolbar{display:flex;gap:.4rem;align-items:center}
.toolbar p{flex:1;font-size:.9375rem;font-weight:600;line-height:1.25}
.states{display:flex;flex-wrap:wrap;gap:.2rem 1.5rem}
.states .span{position:static;display:inline-block;overflow:visible;padding:0 .4rem}
.states .span::before{content:none}
.logs{flex:1;min-height:7rem;display:flex;gap:.5rem;overflow-x:auto;scroll-snap-type:x proximity}
.log-of{flex:1 0 11.5rem;min-width:0;display:flex;flex-direction:column;border:1px solid var(--line);border-radius:.35rem;scroll-snap-align:start}
.log-of.wide{flex:3 0 min(20rem,85%)}
.log-of>b{padding:.1rem .5rem;border-bottom:1px solid var(--line)}
.log-of ol{position:relative;flex:1;margin:0;padding:0;list-style:none;overflow-y:auto;overscroll-behavior-y:contain;outline-offset:-2px;font:.75rem/1.4 ui-monospace,"SF Mono",Menlo,Consolas,"DejaVu Sans Mono",monospace}
.log-of li{padding:.1rem .5rem .1rem 1.5rem;text-indent:-1rem;overflow-wrap:anywhere}
.log-of i{font-style:normal;color:var(--accent)}
.log-of .within{background:var(--chosen)}
.log-of .later{color:var(--soft)}
.log-of .now{border-top:2px solid var(--accent);color:var(--accent);text-align:right;padding-block:0}
@media (max-width:46rem){
:root{--inspector:62dvh}
#inspector{padding:.4rem .6rem}
.toolbar button{min-width:2.5rem;min-height:2.5rem}
.log-of{flex-basis:70%}
.toolbar span{display:none}
button.copy{padding:.35rem .7rem}
.readout{margin-left:0}
.replay{display:flex;align-items:center;white-space:nowrap;gap:.3rem}
.replay[hidden]{display:none}
.replay code{overflow-x:auto}
}
@media print{
html:has(#inspector:not([hidden])){padding-bottom:0}
#inspector:not([hidden]),.readout,.marks,button.copy{display:none}
button.moment{color:inherit;text-decoration:none}
}
`;
