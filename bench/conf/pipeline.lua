-- For wrk: sends 32 requests at once, so that the client needs little CPU for each.
local requests

function init()
  requests = string.rep(wrk.format(), 32)
end

function request()
  return requests
end
