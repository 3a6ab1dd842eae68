-- For wrk: each request stores a new consumer with a key. The arguments are a number that no other run has, and the admin token.
local run, headers
local number = 0

function init(args)
  run = tonumber(args[1])
  math.randomseed(run)
  headers = { ["Authorization"] = "Bearer " .. args[2], ["Content-Type"] = "application/json", ["If-None-Match"] = "*" }
end

function request()
  number = number + 1
  local hash = string.format("%08x%08x%024x%024x", math.random(2 ^ 31), math.random(2 ^ 31), run, number)
  return wrk.format("PUT", "/v1/consumers/new-" .. run .. "-" .. number, headers, '{"api-keys":[{"sha256":"' .. hash .. '"}]}')
end
